// Loaded into each daemon of the soak. Namespaces share the kernel's clock, so this shifts the time of day that skeind reads.
const { readFileSync } = require('node:fs');
const { hostname } = require('node:os');

const file = `${process.env.SKEIN_SOAK_CLOCKS}/${hostname()}.clock`;
const realNow = Date.now;
let shiftMs = 0;

function readShift() {
  shiftMs = Number(readFileSync(file, 'utf8'));
}

readShift();
setInterval(readShift, 1000).unref();
Date.now = () => realNow() + shiftMs;
