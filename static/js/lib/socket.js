/** The socket of a page. Connecting takes three round trips, so templates/rooms/parts/socket.js starts it early. */
import { io, XHR as Polling, WebSocket as Transport } from "socket.io-client";

/** It takes over the WebSocket that the head has opened, if there is one. */
class EarlyTransport extends Transport {
  /** @override @param {Parameters<Transport["createSocket"]>} parameters */
  createSocket(...parameters) {
    const page = /** @type {any} */ (window);
    const socket = page.earlySocket;
    page.earlySocket = null;
    if (!socket || socket.readyState > WebSocket.OPEN) return super.createSocket(...parameters);
    if (socket.readyState === WebSocket.OPEN) {
      // The head has already sent Socket.IO's greeting, and kept the answers.
      socket.send = () => delete socket.send;
      queueMicrotask(() => {
        socket.onopen();
        for (const event of socket.received) socket.onmessage(event);
      });
    }
    return socket;
  }
}

/** Open a socket. If WebSockets don't get through, it polls. @param {string} url @param {Record<string, string>} query */
export function openSocket(url, query) {
  // Socket.IO randomizes the delay, so that not all clients reconnect at the same time.
  return io({
    path: new URL(url).pathname,
    query,
    transports: [EarlyTransport, Polling],
    tryAllTransports: true,
    reconnectionDelay: 400,
    reconnectionDelayMax: 1600,
  });
}
