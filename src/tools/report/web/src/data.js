// Reads the block that the program has packed (src/tools/report/page/columns.hpp).
import { decompress } from "fzstd";

function bytesOf(base64) {
  const text = atob(base64);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}

/** Decodes a column of numbers, each written as its difference from the previous one. */
function numbers(bytes, size) {
  const values = new Float64Array(size);
  for (let i = 0, at = 0, last = 0; i < size; i++) {
    let step = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = bytes[at++];
      step += (byte & 127) * factor;
      if (byte < 128) break;
    }
    last += step % 2 ? -(step + 1) / 2 : step / 2;
    values[i] = last;
  }
  return values;
}

/** The object of the block, with its columns by name: arrays of numbers, and bytes of texts. */
export function unpack(base64) {
  const block = decompress(bytesOf(base64.trim()));
  const size = new DataView(block.buffer, block.byteOffset).getUint32(0, true);
  const about = JSON.parse(new TextDecoder().decode(block.subarray(4, 4 + size)));

  let at = 4 + size;
  const columns = {};
  for (const [name, type, values, length] of about.columns) {
    const bytes = block.subarray(at, at + length);
    columns[name] = type === "text" ? bytes : type === "real" ? new Float64Array(bytes.slice().buffer) : numbers(bytes, values);
    at += length;
  }
  return { ...about, columns };
}
