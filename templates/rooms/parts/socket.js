{
  const { lang, dataset } = document.documentElement;
  const url = new URL(`${dataset.top}socket.io/`, location.href.replace("http", "ws"));
  url.search = new URLSearchParams({
    lang,
    version: dataset.version,
    at: location.pathname.match(/\/r\/([\w-]+)$/)?.[1] ?? "",
    EIO: 4,
    transport: "websocket",
  });
  const socket = new WebSocket(url);
  window.earlySocket = Object.assign(socket, {
    received: [],
    onopen: () => socket.send("40"),
    onmessage: (event) => socket.received.push(event),
  });
}
