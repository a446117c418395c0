// A mock of PD's client port. `/leak` adds a goroutine and a socket, and `/release` ends them all.
import { createServer } from 'node:http';

const leaked = [];

/** As `printCountProfile` of Go's runtime/pprof writes it. */
function group(name, label) {
  const frame = `#\t0x4a1\t${name}+0x5d\t\t/src/server.go:12`;
  return `1 @ 0x47e 0x4a2\n# labels: {"store":"${label}"}\n${frame}\n\n`;
}

createServer(({ url }, response) => {
  if (url === '/leak') leaked.push(createServer().listen(0, '127.0.0.1'));
  if (url === '/release') for (const socket of leaked.splice(0)) socket.close();
  const groups = [
    group('main.main', ''),
    ...leaked.map((_, store) => group('github.com/tikv/pd/server.(*Server).watch.func1', store)),
  ];
  response.end(`goroutine profile: total ${groups.length}\n${groups.join('')}`);
}).listen(Number(process.argv[2]), '127.0.0.1');
