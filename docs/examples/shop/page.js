// The live list of orders. For a broker on another HTTP port, open /?port=8081.
const port = Number(new URLSearchParams(location.search).get('port') ?? 8080);
const broker = `http://${location.hostname}:${port}`;

/** @param {string} text */
function show(text) {
  document.querySelector('ul')?.append(Object.assign(document.createElement('li'), { textContent: text }));
}

const orders = new EventSource(`${broker}/v1/topics/orders?from=earliest&schemaVersion=1`);
/** @param {MessageEvent<string>} event */
orders.onmessage = ({ data }) => {
  for (const { key, valueJson: order, schemaError } of JSON.parse(data).records ?? []) {
    show(order ? `${key}: ${order.item}, ${order.delivery}` : `${key}: ${schemaError ?? 'not an order'}`);
  }
};
orders.onerror = () => {
  if (orders.readyState === EventSource.CLOSED) show('The broker has refused the subscription.');
};
