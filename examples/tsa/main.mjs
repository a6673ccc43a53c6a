// Starts the TSA, and asks it for a token before and after its first audit.
import { connectTsa, stamp } from './tsa.mjs';

const directory = process.argv[2];
if (directory === undefined) {
  console.error('usage: main.mjs DIRECTORY, where DIRECTORY holds the key and the enrolment of the TSA');
  process.exit(2);
}

const client = connectTsa(directory);
try {
  // The interlock is closed at every start.
  console.log(JSON.stringify(await stamp(client, 'first')));
  await client.permitted(60_000);
  console.log(JSON.stringify(await stamp(client, 'second')));
} catch (error) {
  // Unlike close(), this lets the TAA raise its alarm.
  await client.closeAfterFailure();
  throw error;
}
await client.close();
