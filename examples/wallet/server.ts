import { createServer } from 'node:http';
import { pay } from './pay.ts';

// POST /<wallet>/<order>
createServer(async (request, response) => {
  const [, wallet, order] = String(request.url).split('/');
  try {
    await pay(Number(wallet), Number(order));
  } catch (error) {
    response.statusCode = 500;
    response.write(String(error));
  }
  response.end();
}).listen(3000);
