/** `taactl client quota` and `publish-lists`: set how many tokens a TSA may record, and who may see the TSA's token lists. */

import { MAX_TOKEN_QUOTA } from '#state-machine/audits/token-log.js';
import { lookUpDevice } from '#operations/cluster-client/device-lookup.js';
import { usageError, wholeNumber } from '#operations/cluster-client/errors.js';
import { flag } from '../../../shared/options.js';
import { command, withDryRun, type Command, reason } from '../../cli/options.js';
import { deviceId } from '../../cli/settings.js';
import { submitOrder } from '../../order/submit.js';

const consequences = {
  public: [
    ['becomes public', 'how many tokens the TSA has issued, and when'],
    ['', 'their hashes: whoever has a document may be able to confirm that it was stamped'],
    ['next', 'taactl coverage publish writes the lists of devices whose coverage is enabled'],
  ],
  private: [['next', 'taactl coverage publish removes its lists; copies that people hold stay readable']],
} as const;

export const tokenLogCommands: readonly Command[] = [
  command(
    'quota <device>',
    {
      summary: 'Set how many tokens a TSA may record',
      details:
        'Beyond the quota the TSA rejects requests. Each token takes about 35 bytes on every node, for ever.',
      examples: ['taactl client quota tsa-1 --rate 500 --burst 1000000'],
    },
    (sub) =>
      withDryRun(sub)
        .positional('device', deviceId)
        .option('rate', { type: 'number', describe: 'tokens a second, on average (unchanged)' })
        .option('burst', { type: 'number', describe: 'tokens at once (unchanged)' }),
    (flags, session) => {
      const [rate, burst] = (['rate', 'burst'] as const).map((name) =>
        flags[name] === undefined
          ? undefined
          : wholeNumber(`--${name}`, flags[name], 1, MAX_TOKEN_QUOTA[name]),
      );
      if (rate === undefined && burst === undefined)
        throw usageError('give --rate, --burst or both; taactl client show has the present quota');
      return submitOrder(flags, session, async (connected) => {
        const { device, tokenRate, tokenBurst } = await lookUpDevice(connected, flags.device);
        return { command: 'setTokenQuota', device, rate: rate ?? tokenRate, burst: burst ?? tokenBurst };
      });
    },
  ),
  command(
    'publish-lists <device>',
    {
      summary: "Record a subscriber's consent to publish the token lists of a TSA",
      examples: ['taactl client publish-lists tsa-1 --reason "consent of 1 April"'],
    },
    (sub) =>
      withDryRun(sub)
        .positional('device', deviceId)
        .option('reason', reason)
        .option('withdraw', flag('the subscriber has withdrawn its consent')),
    (flags, session) => {
      const choice = flags.withdraw ? 'private' : 'public';
      const order = {
        command: 'setListPublication',
        device: flags.device,
        choice,
        reason: flags.reason,
      } as const;
      return submitOrder(flags, session, order, { extraFields: consequences[choice] });
    },
  ),
];
