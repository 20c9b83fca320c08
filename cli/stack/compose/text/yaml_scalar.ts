// What a YAML value without quotes means to Compose. It mixes two versions of YAML: `0440` is octal as in 1.1, while `no` and
// `22:22` are text as in 1.2.

export function scalarOf(written: string): string | number | boolean | null {
  if (/^(?:~|null|Null|NULL|)$/.test(written)) {
    return null;
  }
  if (/^(?:true|True|TRUE|false|False|FALSE)$/.test(written)) {
    return written.toLowerCase() === 'true';
  }
  const number = numberOf(written);
  return number === undefined ? written : Number(number);
}

function numberOf(written: string): bigint | number | undefined {
  if (!/^[-+.\d]/.test(written)) {
    return undefined;
  }
  const signed = written.replaceAll('_', '');
  const digits = signed.replace(/^[-+]/, '').replace(/^0(?=[0-7]+$)/, '0o');
  if (/^(?:0|[1-9]\d*|0x[\da-f]+|0o[0-7]+|0b[01]+)$/i.test(digits) && Number(digits) < 2 ** 64) {
    return signed.startsWith('-') ? -BigInt(digits) : BigInt(digits);
  }
  const isDecimal = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?$/i.test(signed);
  return isDecimal && Number.isFinite(Number(signed)) ? Number(signed) : undefined;
}

/** The text that a container gets for a number, which is how Go prints it. */
export function numberText(written: string): string {
  const number = numberOf(written);
  if (typeof number !== 'number') {
    return String(number ?? written);
  }
  const isShort = number === 0 || (Math.abs(number) >= 1e-4 && Math.abs(number) < 1e6);
  return isShort ? String(number) : number.toExponential().replace(/(?<=e[-+])\d$/, '0$&');
}
