// A WebSocket with a browser's cipher suites and offer of compression. It has only what millrace.js needs, because one process
// stands for thousands of browsers, and its own CPU time adds to every figure. For that reason it does not verify the certificate.
import net from 'node:net';
import tls from 'node:tls';

const [TEXT, CLOSE, PING, PONG] = [1, 8, 9, 10];
const [CONNECTING, OPEN] = [0, 1];
export const CLOSED = 3;
const [NO_STATUS, ABNORMAL_CLOSURE] = [1005, 1006];

const secureContext = tls.createSecureContext({
  ca: [],
  ciphers: 'TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256',
  ecdhCurve: 'X25519:P-256:P-384', // With Node's default, a handshake takes four times the CPU time.
});

export class BrowserSocket {
  readyState = CONNECTING;
  #socket;
  #rest = Buffer.alloc(0);

  /**
   * @param {string} localAddress
   * @param {URL} url
   * @param {string[]} protocols
   */
  constructor(localAddress, url, protocols) {
    const lost = (error) => this.#end(ABNORMAL_CLOSURE, error?.code ?? '');
    const isSecure = url.protocol === 'wss:';
    const port = Number(url.port) || (isSecure ? 443 : 80);
    const socket = net.connect({ host: url.hostname, port, localAddress, noDelay: true }).on('error', lost);
    this.#socket = socket;
    socket.once('connect', () => {
      if (isSecure) this.#socket = tls.connect({ socket, secureContext, rejectUnauthorized: false }).on('error', lost);
      this.#socket.on('close', lost).on('data', (bytes) => this.#read(bytes));
      this.#socket.write([
        `GET ${url.pathname}${url.search} HTTP/1.1`, `Host: ${url.host}`, `Origin: ${isSecure ? 'https' : 'http'}://${url.host}`, 'Upgrade: websocket', 'Connection: Upgrade',
        'Sec-WebSocket-Version: 13', 'Sec-WebSocket-Key: bWlsbHJhY2UgZmFub3V0IQ==', `Sec-WebSocket-Protocol: ${protocols}`,
        'Sec-WebSocket-Extensions: permessage-deflate; client_max_window_bits', '', '',
      ].join('\r\n'));
    });
  }

  /** @param {string} text of less than 64 KiB */
  send(text) {
    this.#write(TEXT, Buffer.from(text));
  }

  close() {
    this.#end(1000, '');
  }

  #end(code, reason) {
    if (this.readyState === CLOSED) return;
    if (this.readyState === OPEN && code !== ABNORMAL_CLOSURE) this.#write(CLOSE, Buffer.from(code === NO_STATUS ? [] : [code >> 8, code]));
    this.readyState = CLOSED;
    this.#socket.destroy();
    this.onclose?.({ code, reason });
  }

  #write(opcode, payload) {
    const length = payload.length < 126 ? [0x80 | payload.length] : [0x80 | 126, payload.length >> 8, payload.length];
    this.#socket.write(Buffer.concat([Buffer.from([0x80 | opcode, ...length, 0, 0, 0, 0]), payload]));
  }

  #read(arrived) {
    let bytes = this.#rest.length ? Buffer.concat([this.#rest, arrived]) : arrived;
    while (bytes.length && this.readyState !== CLOSED) {
      const used = this.readyState === OPEN ? this.#readFrame(bytes) : this.#readResponse(bytes);
      if (!used) break;
      bytes = bytes.subarray(used);
    }
    this.#rest = bytes;
  }

  /** Returns the size of the response's head, or 0 if it is incomplete. */
  #readResponse(bytes) {
    const end = bytes.indexOf('\r\n\r\n');
    if (end < 0) return 0;
    const status = bytes.toString('latin1', 0, 12);
    if (status === 'HTTP/1.1 101') {
      this.readyState = OPEN;
      this.onopen?.();
    } else {
      this.#end(ABNORMAL_CLOSURE, status);
    }
    return end + 4;
  }

  /** Returns the size of the first frame, or 0 if it is incomplete. */
  #readFrame(bytes) {
    const start = bytes[1] < 126 ? 2 : bytes[1] === 126 ? 4 : 10;
    if (bytes.length < start) return 0;
    const end = start + (start === 2 ? bytes[1] : start === 4 ? bytes.readUInt16BE(2) : bytes.readUIntBE(4, 6));
    if (bytes.length < end) return 0;
    const opcode = bytes[0] - 0x80;
    if (opcode === TEXT) this.onmessage?.({ data: bytes.toString('utf8', start, end) });
    else if (opcode === PING) this.#write(PONG, bytes.subarray(start, end));
    else if (opcode === CLOSE) this.#end(end > start ? bytes.readUInt16BE(start) : NO_STATUS, bytes.toString('utf8', start + 2, end));
    else throw new Error(`a frame begins with byte ${bytes[0]}; expected text that is neither compressed nor fragmented`);
    return end;
  }
}
