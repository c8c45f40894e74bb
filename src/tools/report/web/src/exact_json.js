// Reads JSON whose integers can have 64 bits, which a number of JavaScript would round.

/** It prints all its digits, and counts as the nearest number in arithmetic. */
class LongInteger {
  constructor(digits) {
    this.digits = digits;
  }
  toString() {
    return this.digits;
  }
  valueOf() {
    return Number(this.digits);
  }
}

const STRING_OR_NUMBER = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g;
const DIGITS_KEY = "\0digits";

export const isLongInteger = (value) => value instanceof LongInteger;

export function parseExactly(text) {
  if (!/\d{16}[,\]}]/.test(text)) return JSON.parse(text);
  const isLong = (token) => /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token));
  const marked = text.replace(STRING_OR_NUMBER, (token) => (isLong(token) ? JSON.stringify({ [DIGITS_KEY]: token }) : token));
  return JSON.parse(marked, (_, value) => (value?.[DIGITS_KEY] ? new LongInteger(value[DIGITS_KEY]) : value));
}

/** The JSON text of a result of parseExactly(). */
export function exactText(value) {
  if (isLongInteger(value)) return String(value);
  if (Array.isArray(value)) return `[${value.map(exactText).join(",")}]`;
  if (value === null || typeof value !== "object") return JSON.stringify(value);
  return `{${Object.entries(value).map(([key, inner]) => `${JSON.stringify(key)}:${exactText(inner)}`).join(",")}}`;
}
