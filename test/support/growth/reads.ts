/**
 * Lists every way in which people read from a cluster, for test/slow/cluster/commands/read-costs.test.ts. A new command or route of the
 * console needs a line here, unless it gives an order or works offline. ./growing-log.ts fills in the placeholders, such as `$AUDIT`.
 */

/** Reads about one certificate, token, TSA or period. */
export const narrowReads: readonly string[] = [
  'cert get left $AUDIT --out $OUT',
  'cert get left --token $DIR/contract.tsr --out $OUT',
  'cert show $DIR/audit.p7m --later',
  'check $DIR/contract.txt $DIR/contract.tsr',
  'client history left',
  'clock history --since $SINCE --until $UNTIL',
];

export const sweptCommands: readonly string[] = [
  ...narrowReads,
  ...['status', 'doctor', 'node list', 'person list', 'policy show', 'approval list'],
  ...['clock status', 'clock sources', 'clock leap show', 'clock diagram --svg $OUT'],
  'clock plot --since $SINCE --until $UNTIL --node tokyo --svg $OUT',
  ...['client list', 'client show left', 'cert get left --at $AT --out $OUT'],
  ...['subscriber list', 'subscriber show $SUBSCRIBER', 'report list'],
  ...['notice list', 'notice show $NOTICE --subscriber $SUBSCRIBER', 'notice text show deviceStopped en'],
  ...['service list', 'service page --out $OUT', 'coverage publish --out $OUT'],
  ...['audit tail --until $UNTIL', 'audit tail --device left', 'audit get 5', 'audit prove 5'],
  ...['doubt list', 'doubt show $DOUBT', 'expiry', 'expiry export --all --out $OUT'],
  ...['compliance status', 'compliance papers', 'compliance export $OUT'],
  ...['register list', 'register show 1', 'register incident 1'],
  ...['document list', 'document get $DOCUMENT --out $OUT'],
  'practice draft --out $OUT',
];

/** The log lacks what these ask for, so only their search for it is measured. */
export const refusedCommands: readonly string[] = [
  ...['report get $SUBSCRIBER 2020-01 --out $OUT', 'report verify $SUBSCRIBER 2020-01'],
  ...[
    'approval show 1',
    'practice check $DIR/policy',
    'practice list',
    'practice diff',
    'practice export --out $OUT',
  ],
];

/** The beginnings of the commands and routes that subscribers use too. Another service answers them, with searches of its own. */
export const subscriberReads: readonly string[] = [
  ...['cert get', 'check', 'client', 'subscriber', 'report', 'notice list', 'notice show'],
  ...['clock status', 'doubt', 'document list'],
  ...['outage', 'overview', 'tsas', 'log/known', 'log/find'],
];

/** Their job is the whole log, or all of it since an event. */
export const wholeLogTasks: readonly string[] = [
  ...['audit verify', 'archive export', 'archive renew', 'coverage verify', 'service export-final'],
  ...['drill restore', 'recovery review', 'recovery reenter'],
];

/** These act instead of reading, but have no `--dry-run` that would mark them as orders. */
export const actions: readonly string[] = [
  ...['console', 'client ntp-keys', 'notice test', 'node transfer-leader', 'expiry upload', 'document add'],
  ...['ceremony destroy', 'ceremony enter', 'drill stop', 'drill site-loss', 'drill leap-second'],
  ...['tsas/stop', 'tsas/release', 'register/approve', 'register/reject', 'register/withdraw'],
];

const device = '$DEVICE';
const moment = { device, at: '$AT' };
const token = { device, token: '$TOKEN' };

/**
 * @param end of the hour that the charts show, in POSIX ms
 * @param sequence an audit that has a certificate
 */
export const sweptRoutes = (end: number, sequence = 1): Readonly<Record<string, object>> => ({
  outage: {},
  overview: {},
  'recorded-concerns': {},
  clocks: {},
  'clocks/past': { node: 'tokyo', span: 3_600_000, end },
  tsas: {},
  'tsas/device': { device },
  'tsas/past': { device, failed: false, span: 3_600_000, end },
  'tsas/evidence': moment,
  'tsas/evidence-file': moment,
  'tsas/doubts-file': moment,
  'tsas/certificate-pdf': { device, sequence, language: 'ja' },
  'tsas/token-evidence': token,
  'tsas/proof-file': token,
  'register/waiting': {},
  'register/entries': {},
  'register/criteria': {},
  'register/document': { hash: '$DOCUMENT', name: 'contract.txt' },
  'reports/list': {},
  'reports/day': {},
  'reports/notices': { subscriber: '$SUBSCRIBER', language: 'en' },
  'log/known': {},
  'log/find': { type: '', device, node: '', person: '', until: '', end: 0 },
  'log/record': { leaf: 5 },
  'log/proof': { leaf: 5 },
  'log/proof-file': { leaf: 5 },
});

/** Like `refusedCommands`. */
export const refusedRoutes: Readonly<Record<string, object>> = {
  'tsas/supplement-file': moment,
  'tsas/anchors-file': moment,
  'register/order': { order: 1 },
  'reports/file': { subscriber: '$SUBSCRIBER', month: '2020-01', number: 1, format: 'pdf', language: 'en' },
};
