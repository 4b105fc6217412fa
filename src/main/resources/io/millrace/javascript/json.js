/** The JSON of the client's results, whose bigints JSON.stringify would refuse. */

/**
 * Whether a value is a Uint8Array, also one of another realm, such as an iframe or a test's sandbox.
 * @param {unknown} value
 * @returns {value is Uint8Array}
 */
export const isUint8Array = (value) => ArrayBuffer.isView(value) && Reflect.get(value, Symbol.toStringTag) === 'Uint8Array';

/** @type {(bytes: Uint8Array) => string} */
export const toBase64 = (bytes) => bytes.toBase64();

/** @type {(result: object) => object} */
const toSaved = (result) => Object.fromEntries(Object.entries(result).map(([name, value]) => {
  if (isUint8Array(value)) return [`${name}Base64`, toBase64(value)];
  if (name === 'headers' && Array.isArray(value)) return [name, value.map(toSaved)];
  return [name, typeof value === 'bigint' ? String(value) : value];
}));

const TO_JSON = { configurable: true, writable: true, /** @this {object} */ value() { return toSaved(this); } };

/**
 * Lets JSON.stringify accept a result. Its bigints become strings and its bytes base64, both of which the client's calls take too.
 * @type {<Result extends object>(result: Result) => Result}
 */
export const savable = (result) => Object.defineProperty(result, 'toJSON', TO_JSON);
