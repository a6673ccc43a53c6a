import { Metadata } from '@grpc/grpc-js';
import test from 'ava';
import { SharedNames } from '#rpc/peers/shared-names.js';

/** Processes named osaka subscribe at tokyo, one a second. Each letter is a process, and a dot is a second without a call. */
function afterCalls(calls: string) {
  let ms = 0;
  const tokyo = new SharedNames('tokyo', () => ms);
  const processes = new Map(['a', 'b', 'c'].map((letter) => [letter, new SharedNames('osaka', () => ms)]));
  for (const letter of calls) {
    ms += 1_000;
    const request = new Metadata();
    const response = new Metadata();
    processes.get(letter)?.introduce(request);
    tokyo.accept('osaka', `host-${letter}`, request, response);
    processes.get(letter)?.accepted(response);
  }
  return [tokyo, ...processes.values()].map(({ current }) => current.get('osaka')?.join() ?? '');
}

test('restarts of a member, and a late request of its last process, are not taken for a clone', (t) => {
  for (const calls of ['aaaaaa', 'aaabbbccc', 'aabaccc', `aba${'.'.repeat(20)}b`])
    t.deepEqual(afterCalls(calls), ['', '', '', ''], calls);
});

test('two processes that take turns under one name are known to the peer and to both, until one stops', (t) => {
  const both = 'host-a,host-b';
  t.deepEqual(afterCalls(`c${'ab'.repeat(100)}`), [both, both, both, '']);
  t.deepEqual(afterCalls(`ababa${'.'.repeat(15)}`), ['', '', '', '']);
});
