// Generates the reference pages of docs/ from the program's compiled tables. `npm run generate` writes them;
// test/quick/deploy/generated-pages.test.ts fails when one is out of date.
import { commandsPage } from './commands.js';
import { findingsPage } from './findings.js';
import { reasonCodesPage } from './reason-codes.js';
import { recordsPage } from './records.js';
import { code, compiled, made, table } from './markdown.js';
import { policy } from './policy.js';
import { configuration, exitCodes } from './settings.js';

async function errorReasons() {
  const { reasons } = await compiled('platform/wire/reasons.js');
  const rowsOf = (wanted) =>
    Object.entries(reasons)
      .filter(([, { about }]) => about === wanted)
      .map(([name, { status, retryable, meaning, remedy }]) => [
        `${code(name)}${retryable ? ' ↻' : ''}`,
        ...(wanted === 'call' ? [code(status)] : []),
        meaning,
        remedy,
      ]);
  return `# Error reasons

${made('src/platform/wire/reasons.ts')}

The message of an error begins with its reason, says what happened, and **ends with the remedy**. Programs find the reason in the
trailer \`grpc-status-details-bin\`: a \`google.rpc.ErrorInfo\` with the domain \`taa\`, the \`reason\`, and as \`metadata\`

- \`retryable\`: \`true\` (↻ below) if the same call may succeed later or on another node, and repeating it does no harm;
- \`leader\`: the node to call instead, if it is known;
- \`retryAfterMs\`: after how many milliseconds to come back, if the node says so;
- \`refusal\`: with \`COMMAND_REFUSED\`, the code of the refusal, such as \`SIGNER_SUSPENDED\`;
- \`history\`: with \`CATCHING_UP\`, why the node cannot answer about old records: \`fetching\`, \`noSource\` (waiting does not help), or
  \`indexing\`, for which \`indexedRecords\` and \`records\` give the progress.

The message in the trailer has neither the reason nor the remedy. Python's \`rpc_status.from_call\` refuses that difference, so
[decode the trailer yourself](../guides/tsa/without-sdk.md#refusals-and-limits).

A reason is never renamed, and its meaning never changes. Errors that a gRPC library makes by itself, for example for a message that is too
large, have a status only.

## Errors of a call or stream

${table(['Reason', 'gRPC status', 'Meaning', 'Remedy'], rowsOf('call'))}

\`COMMAND_REFUSED\` also names the rule that refused the command. The record \`refused\` in the audit log holds that name, and \`taactl audit
get LEAF\` says what it means.

## Why an audit was not passed

\`AuditOutcome.reason\` holds one of these, or one of those above, such as \`RATE_LIMITED\` or \`CLOCK_DISRUPTED\`.

${table(['Reason', 'Meaning', 'Remedy'], rowsOf('audit'))}
`;
}

async function metrics() {
  const { Metrics } = await compiled('node/runtime/metrics/index.js');
  const all = new Metrics().list();
  const rows = all.map(({ name, type, labels, help }) => {
    const inBraces = labels.length === 0 ? '' : `{${labels.join(', ')}}`;
    return [code(name + inBraces), type, help];
  });
  return `# Metrics

${made('src/node/runtime/metrics/index.ts')}

The metrics listener serves these metrics at \`/metrics\` in the Prometheus text format, together with the usual metrics of a Node.js process.
A name ends with its unit, if there is one. Counters start at zero with the process. A value that is not known is left out. Label values come
from fixed lists or from the configuration, never from clients.

${table(['Metric', 'Type', 'Meaning'], rows)}
`;
}

const people = ['admin', 'operator', 'security-officer', 'auditor'];

/** Abbreviates the four staff roles to "people", so that the differences between rows stand out. */
const rolesText = (roles) => {
  const others = roles.filter((role) => !people.includes(role));
  const isEverybody = people.every((role) => roles.includes(role));
  return [...others, ...(isEverybody ? ['people'] : roles.filter((role) => people.includes(role)))].join(
    ', ',
  );
};

/** `/taa.v1.LogService/Tail` and `/taa.v1.LogService/GetBody` as `LogService`: `Tail`, `GetBody`. */
function methodsText(paths) {
  const services = new Map();
  for (const path of paths) {
    const [, service, method] = path.split('/');
    services.set(service, [...(services.get(service) ?? []), code(method)]);
  }
  return [...services]
    .map(([service, methods]) => `${service.replace('taa.v1.', '')}: ${methods.join(', ')}`)
    .join('; ');
}

/** How many must sign: docs/reference/formats.md, "Orders that several people sign". */
const signatures = { atOnce: 'one', permits: '`permits`', routine: '`routine`' };

async function kindsClosedByPermits() {
  const { entryKinds } = await compiled('state-machine/register/kinds.js');
  const names = Object.keys(entryKinds).filter((name) => entryKinds[name].closing === 'permits');
  return names.map(code).join(', ');
}

/** Orders that differ in nothing but their names share a row. */
async function orderRows() {
  const { orderRules } = await compiled('state-machine/orders/index.js');
  const rows = new Map();
  for (const { command, keys, notes = {}, record, roles, approval } of orderRules) {
    const body = keys.map((key) => (key in notes ? `${code(key)} (${notes[key]})` : code(key))).join(', ');
    const cells = [rolesText(roles), signatures[approval], body, code(record)].join(' | ');
    rows.set(cells, [...(rows.get(cells) ?? []), code(command)]);
  }
  return [...rows].map(([cells, commands]) => [commands.join(', '), cells]);
}

function consistencyText(rule) {
  if (rule === 'published') return 'current, with a checkpoint';
  if (typeof rule === 'string') return rule;
  if ('position' in rule) return 'current for the first page, and local for later pages';
  return 'local if the node has the records that the request names, and otherwise current';
}

async function accessRules() {
  const { listenerNames, methods } = await compiled('platform/wire/methods.js');
  const pathsOf = (some) => some.map(({ path }) => path);
  const recorded = (when) => methodsText(pathsOf(methods.filter((method) => method.recorded === when)));
  const rows = listenerNames.flatMap((listener) => {
    const served = methods.filter(({ roles }) => listener in roles);
    const groups = Map.groupBy(served, ({ roles }) => rolesText(roles[listener]));
    return [...groups].map(([roles, group]) => [code(listener), roles, methodsText(pathsOf(group))]);
  });
  const rules = [...Map.groupBy(methods, ({ consistency }) => consistencyText(consistency))].map(
    ([rule, group]) => [rule, [...new Set(group.map(({ name }) => code(name)))].join(', ')],
  );
  return `# Who may call what

${made('src/platform/wire/methods.ts` and `src/state-machine/orders/')}

Every gRPC listener requires TLS 1.3 and a client certificate of the cluster's CA. The identity in it, \`taa://<cluster>/<role>/<name>\`, must be
of this cluster, and its role must be listed here. *People* are the roles admin, operator, security-officer and auditor; the
role subscriber is for the [people of a subscriber](../guides/tsa/subscriber.md).

${table(['Listener', 'Roles', 'Methods'], rows)}

A laboratory also serves reflection to everybody on this list; a production cluster does not.

The node then checks the caller against the state in the log:

- A client's key must be registered and not suspended.
- A person of a subscriber must be registered, and receives only that subscriber's data.
- A registered person must have the registered role and key, and not be suspended (but see below).
- A key that was reported as stolen is refused. The exception is the signing key of a registered admin, operator, security-officer or
  auditor, which works until its holder's suspension is confirmed. Otherwise one signature could lock out every administrator.
- \`peers\` accepts the members that the log names, each with its TLS key and its data directory. A removed member is refused for good. A node
  that was away and hears no leader also accepts a member that its log does not name *yet*, if that member shows the administrator's order
  that added it. So that a running cluster cannot break apart, \`peers\` accepts a member until the member is removed, even if its key was
  reported or its certificate has expired.

This also holds while a stream is open. A caller who is suspended, or whose key is reported, receives no further record, and the stream ends
within a second. When the certificate expires, the stream ends with \`CERTIFICATE_EXPIRED\`.

The admitted keys of an identity share one limit on the rate of calls. A refused key has a limit of its own, so a stolen key that was replaced
cannot slow down its rightful holder.

The metrics listener is plain HTTP and serves \`/livez\`, \`/readyz\` and \`/metrics\` to anyone who can connect: bind it to an internal interface.

## What is recorded

| Record | Written when |
| --- | --- |
| \`accessDenied\` | a call is refused for its identity, role or key. Repeated refusals are counted, and recorded once a minute |
| \`logRead\` | a person calls one of these methods on \`administration\`: ${recorded('always')} |
| \`logRead\` | the answer of one of these methods names a TSA, a subscriber or a subscriber's staff: ${recorded('byAnswer')} |

A \`logRead\` record shows [who has read, and not what](../guides/audit/verify-log.md#who-has-read-subscribers-data). The log has no record of a
failed TLS handshake, or of a call beyond a limit. A subscriber who asks for another's data gets \`NOT_FOUND\`, which is not recorded either.

## Current reads

**A person's read of replicated state shows every order that was acknowledged before the read, or the answer is marked as possibly old.** The
node first waits for Raft's read index, and checks the caller's admission again. For a checkpoint or a doubts file, the node also waits for
a checkpoint of that state. The node waits at most two seconds, and not at all once it has failed for five. A *local* read waits
for nothing, and every call of a TSA is local.

${table(['Consistency', 'Methods'], rules)}

| gRPC metadata | in | value |
| --- | --- | --- |
| \`taa-read\` | a request | \`local\` or \`current\`, in place of the method's rule. For example, \`current\` makes the log's size in \`GetStatus\` current |
| \`taa-read\` | the headers of a unary answer | \`current\`, \`local\` or \`possibly-old\` |
| \`taa-log-size\`, \`taa-state-age\` | a possibly old answer | the number of records behind the answer, and the age of the newest record in seconds |
| \`taa-read-retry\` | a possibly old answer | \`1\` while an election may be the cause |

\`taactl\` and the console prefer a current node, and retry through an election. If no node is current, the node with the longest log answers:

| read | result with a possibly old answer |
| --- | --- |
| lists and other displays | shown, with a warning that names the node and the age of its state. The exit code stays |
| \`audit tail --follow\` | goes on at a current node if there is one, without a gap or a repetition. Otherwise it warns. A silent stream is checked every five seconds |
| the answer about a token, document or certificate | A Yes becomes Provisional. A No for a stop or a failed audit needs a state that is newer than the token. The doubts that the node knows count. No proof file or doubts file is saved |
| \`audit verify\`, \`archive export\` | do their work, say which records may be missing, and exit with 6 |
| \`coverage publish\` | replaces an evidence file that the state continues, writes and removes nothing else, and exits with 6 |
| \`service export-final\` | refused, with exit code 3 |
| \`service page\`, \`taad backup\` | made, with a warning |

\`status\`, \`doctor\`, \`recovery\`, \`client stop\`, \`client suspend-key\`, \`person suspend\` and \`key compromise\` ask for local answers.

\`coverage publish\` and \`service export-final\` replace an evidence file or a doubts file only by a file that continues it, or that shows a
later recovery. For example, a file with a doubt stays if the node's log lacks that doubt, whatever the dates say. The command then exits
with 6. A damaged file is replaced, and only a withdrawal of consent that a current node shows removes files.

## People who are not registered

A certificate of the cluster's CA admits an admin, operator, security-officer or auditor whose name is not registered, such as a visiting
auditor. That person may call every method of the role except \`IssueNtpKey\`. So the person reads the whole log with the subscribers' personal
data, and an unregistered operator can also move the leader and dismiss findings. The person cannot sign orders, and is missing from
\`taactl person list\`.

To lock such a person out before the certificate expires, choose one of these ways:

| Case | What to do |
| --- | --- |
| The key may be stolen | Run \`taactl key compromise NAME.crt --reason TEXT\`. One signature is enough, and an incident opens. |
| The visit is over | Run \`taactl person register NAME.crt\`, and then \`taactl person suspend NAME --reason TEXT\`. Between the two orders, the person can sign. |
| You lack the certificate, or the name has several | [Register the name](../guides/people.md#registering-a-person) with a new key of your own, and suspend it. Every other key is refused under that name. |

## Who may give which order

Every node checks this when it applies the order, whoever submitted it. People may suspend themselves and replace their own key; only
administrators replace another person's, and only they and security officers suspend others. \`permits\` and \`routine\` take [as many signatures
as the policy says](formats.md#orders-that-several-people-sign), of different people. See [how an order is signed](formats.md#a-persons-signed-command).

If the policy demands several signatures, a suspension that one person has signed is *unconfirmed*: the suspended person can still read, and
vote on orders about people. To confirm the suspension, order it again, with as many signatures as \`permits\` takes. A first suspension also
waits for that many signatures if too few people would remain to give them, as when one of two administrators suspends the other.

For \`openEntry\`, \`changeEntry\` and \`closeEntry\` the table gives the usual class; the kind of the entry and its stage can ask for another.
Closing takes \`permits\` for ${await kindsClosedByPermits()}.

${table(['Order', 'Roles', 'Signatures', '`body`', '`type` of its record'], await orderRows())}
`;
}

/** Maps each file name in docs/ to the function that generates its text. */
export const referencePages = {
  'reference/commands.md': commandsPage,
  'reference/records.md': recordsPage,
  'reference/error-reasons.md': errorReasons,
  'reference/reason-codes.md': reasonCodesPage,
  'reference/metrics.md': metrics,
  'reference/access.md': accessRules,
  'reference/policy.md': policy,
  'reference/configuration.md': configuration,
  'reference/exit-codes.md': exitCodes,
  'reference/findings.md': findingsPage('en', 'reference/findings.md'),
  'ja/findings.md': findingsPage('ja', 'ja/findings.md'),
};
