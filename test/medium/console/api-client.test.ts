/** Tests the browser's client for the console's API. The client runs in Node.js here, with stubs for the two browser globals that it uses. */

import test from 'ava';
import { session } from '#console/view/api.js';
import { shellMessages } from '#console/view/shell-messages.js';
import { refusalOf } from '../../support/console/world.js';

/** The module is compiled with the types of a browser, so a test cannot import it by name. */
const API_CLIENT = new URL('../../../src/console/browser/api-client.js', import.meta.url);

test.serial('a request that reaches no console fails as closed, which ends the polling', async (t) => {
  const { callApi } = (await import(API_CLIENT.href)) as {
    callApi: (route: typeof session, query: object) => Promise<unknown>;
  };
  const { fetch } = globalThis;
  t.teardown(() => {
    globalThis.fetch = fetch;
    Reflect.deleteProperty(globalThis, 'sessionStorage');
  });
  globalThis.fetch = () => Promise.reject(new TypeError('Failed to fetch'));
  Object.defineProperty(globalThis, 'sessionStorage', {
    value: { getItem: () => 'a token' },
    configurable: true,
  });
  t.is(await refusalOf(callApi(session, {})), 'closed CLOSED');
});

test('one lost request does not prove that the console has ended, so the advice begins with a reload', (t) => {
  t.regex(shellMessages.en.failures.closed.remedy, /^Reload this page\. If that fails, .*taactl console/);
  t.regex(shellMessages.ja.failures.closed.remedy, /^このページを再読み込み.*taactl console/);
});
