import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { FindingFile } from '#node/runtime/findings/file.js';
import { joinFindings } from '#node/runtime/findings/shown.js';
import { Metrics } from '#node/runtime/metrics/index.js';
import { calledOff, CheckAlarm } from '#node/core/health/check-alarm.js';
import { DAY_MS } from '#base/time/types.js';
import { snapshot } from '../../../../support/rpc/metrics-snapshot.js';

function newBoard() {
  const journal: string[] = [];
  const clock = { ms: 0 };
  const board = new FindingBoard(
    { notify: ({ severity, code, message }) => journal.push(`${severity} ${code} ${message}`) },
    () => clock.ms,
  );
  const shown = (): string[] =>
    board.shown.map(({ message, isNote }) => `${isNote ? 'note ' : ''}${message.split('. ')[0]}`);
  return { board, journal, clock, shown };
}

function dataDirectory(t: ExecutionContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'taa-findings-'));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

async function start(directory: string) {
  const started = newBoard();
  const file = await FindingFile.open(directory, started.board);
  started.board.restore(file);
  return { ...started, file };
}

test('the finding of a repeated check stands for each thing until its own check passes, and nobody can dismiss it', (t) => {
  const { board, clock, shown, journal } = newBoard();
  const alarm = new CheckAlarm('NEW_CHECK', board, 'warning');
  alarm.updateAll(new Map(Object.entries({ a: 'a is full', b: 'b is gone' })));
  alarm.update('a is full', 'a');
  new CheckAlarm('NEW_ADVICE', board, 'note').update('wait');
  clock.ms += 400 * DAY_MS;
  t.deepEqual(shown(), ['NEW_CHECK: a is full', 'NEW_CHECK: b is gone', 'note NEW_ADVICE: wait']);
  t.deepEqual([journal.length, board.dismissible('NEW_CHECK')], [3, []]);
  alarm.updateAll(new Map([['b', 'b is gone']]));
  t.deepEqual(shown(), ['NEW_CHECK: b is gone', 'note NEW_ADVICE: wait']);
});

test('the finding of an event stands for a day after its last repetition, or until a person dismisses it', (t) => {
  const { board, clock, shown, journal } = newBoard();
  const forged = (): void =>
    board.notify({ severity: 'alarm', code: 'FORGED_MEASUREMENT', message: 'by n2' });
  const dismissed: string[] = [];
  board.onDismissed((code) => dismissed.push(code));
  const counts = [forged, forged, () => undefined].map((step) => {
    step();
    clock.ms += DAY_MS - 1;
    return shown().length;
  });
  t.deepEqual(counts, [1, 1, 0]);
  forged();
  t.regex(board.shown[0]?.message ?? '', /taactl doctor --dismiss FORGED_MEASUREMENT/);
  board.dismiss(board.dismissible('FORGED_MEASUREMENT'), 'the operator', 'n2 is replaced');
  t.deepEqual([shown(), dismissed], [[], ['FORGED_MEASUREMENT']]);
  t.is(journal.at(-1), 'info FORGED_MEASUREMENT dismissed by the operator: n2 is replaced');
});

test('a finding asks to be dismissed only if it would stay after its cause is removed', (t) => {
  for (const [code, ending] of [
    ['SERVICE_LOST', /: found$/],
    ['MEMBER_SUSPECT', /: found$/],
    ['ANCHOR_FAILED', /: found$/],
    [
      'ACCEPT_FAILED',
      /found\. This finding ends 1 h after the last such event\. If you have removed its cause, run/,
    ],
    ['FAILURE_NOT_RECORDED', /found\. Once this is dealt with, run taactl doctor --dismiss FAILURE_NOT/],
    ['CLOCK_MEMORY', /found\. Once this is dealt with/],
  ] as const) {
    const { board } = newBoard();
    board.notify({ severity: 'alarm', code, message: 'found' });
    t.regex(board.shown[0]?.message ?? '', ending);
    t.is(board.dismissible(code).length, 1, code);
  }
});

test('a thousand findings with one code take six lines of the status', (t) => {
  const { board, shown } = newBoard();
  const alarm = new CheckAlarm('TSA_UNREACHABLE', board, 'note');
  for (let device = 0; device < 1000; device++) alarm.update('no answer', String(device));
  t.is(shown().length, 6);
  t.regex(shown()[5] ?? '', /^note TSA_UNREACHABLE: and 995 more/);
});

test('the metric counts the findings of monitors and of the board, and each fault once', async (t) => {
  const { board } = newBoard();
  const slow = new CheckAlarm('DISK_SLOW', board);
  slow.update('syncs take 3 s');
  new CheckAlarm('DISK_STALLED', board).update('nothing finishes');
  new CheckAlarm('NODE_REPORT', board, 'warning').update('ENOSPC');
  const monitors = { warnings: { disk: [...slow.warnings, 'it is full'] }, notes: { clock: ['wait'] } };
  const findings = joinFindings(monitors, board.shown, ['DISK_STALLED']);
  t.deepEqual((await new Metrics().render({ ...snapshot, findings })).match(/^taa_node_findings.*/gm), [
    'taa_node_findings{code="disk",level="problem"} 2',
    'taa_node_findings{code="clock",level="note"} 1',
    'taa_node_findings{code="NODE_REPORT",level="problem"} 1',
  ]);
});

test('a kept finding survives restarts with its data, until it is called off or dismissed', async (t) => {
  const directory = dataDirectory(t);
  const lost = { code: 'SERVICE_LOST', about: '', message: 'no lease', data: ['tsa-1', 'tsa-2'] };
  const first = await start(directory);
  first.board.notify({ severity: 'alarm', ...lost });
  for (const about of ['n2', 'n3'])
    first.board.notify({ severity: 'alarm', code: 'MEMBER_SUSPECT', about, message: about });
  new CheckAlarm('NODE_REPORT', first.board).update('the next process checks this itself');
  first.board.notify(calledOff('MEMBER_SUSPECT', 'n2'));
  await first.file.close();
  await (await start(directory)).file.close();

  const third = await start(directory);
  t.deepEqual(third.journal, ['alarm SERVICE_LOST no lease', 'alarm MEMBER_SUSPECT n3']);
  t.deepEqual(third.board.active('SERVICE_LOST'), [lost]);
  third.board.dismiss(third.board.dismissible('MEMBER_SUSPECT'), 'the operator', 'a test');
  await third.file.close();
  t.deepEqual((await start(directory)).shown(), ['SERVICE_LOST: no lease']);
});

test('a file of findings that is damaged or cannot be written is a finding itself', async (t) => {
  const directory = dataDirectory(t);
  const path = join(directory, 'findings');
  for (const damaged of ['', '{"v":1,"findings":[{"code":7}]}', '{"v":1,"findings":[null]}', 'null']) {
    writeFileSync(path, damaged);
    const { shown, file } = await start(directory);
    t.regex(shown().join(), /^FINDINGS_LOST: /);
    await file.close();
  }
  const { board, file, shown } = await start(directory);
  rmSync(directory, { recursive: true });
  board.notify({ severity: 'alarm', code: 'MEMBER_SUSPECT', about: 'n2', message: 'n2' });
  await file.flush();
  t.regex(shown().join(), /^MEMBER_SUSPECT: n2,STORAGE_WRITE_FAILED: .*ENOENT/);
  mkdirSync(directory);
  await file.close();
  t.deepEqual([shown(), (await start(directory)).shown()], [['MEMBER_SUSPECT: n2'], ['MEMBER_SUSPECT: n2']]);
});

test('a stored finding that only a later release knows is not raised after a rollback', async (t) => {
  const directory = dataDirectory(t);
  const findings = [{ code: 'OF_A_LATER_RELEASE', about: '', message: 'nothing here ends it', data: [] }];
  writeFileSync(join(directory, 'findings'), JSON.stringify({ v: 1, findings }));
  t.deepEqual((await start(directory)).shown(), []);
});
