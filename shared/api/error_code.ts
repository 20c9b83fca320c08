/** An answer with an error has the error's code in this header. Daemons before 1.2.0 send none. */
export const ERROR_CODE_HEADER = 'skein-error-code';
