/** `node far-host.js`, in a network namespace of its own: a second host, whose clock asks the first host's clock. See ./listeners.ts. */

import { ip } from './host.js';
import { hearPeer } from './peer-clock.js';
import { CLOCK_PORT, FAR, REAL } from './situations.js';

process.on('disconnect', () => process.exit());
process.once('message', () => {
  ip(`address add ${FAR}/24 dev far`, 'link set far up');
  const heard = hearPeer({ host: FAR, port: CLOCK_PORT }, { host: REAL, port: CLOCK_PORT });
  void heard.then(() => process.send?.('heard'));
});
process.send?.('started');
