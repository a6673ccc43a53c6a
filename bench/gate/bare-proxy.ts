/** The least that a reverse proxy in Node can do. Arguments: its port, and that of the TSA. */

import { Agent, createServer, request } from 'node:http';

const [own, port] = process.argv.slice(2).map(Number);
const agent = new Agent({ keepAlive: true });

createServer((incoming, outgoing) => {
  const { method, url: path, headers } = incoming;
  const forwarded = request({ host: '127.0.0.1', port, method, path, headers, agent }, (response) =>
    response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
  );
  incoming.pipe(forwarded.on('error', () => outgoing.destroy()));
}).listen(own, '127.0.0.1', () => console.log('ready'));
