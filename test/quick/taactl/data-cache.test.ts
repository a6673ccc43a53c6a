/** Tests the choice of the folder in which `taactl` caches downloaded files. */

import { chownSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { dataCacheFolder } from '../../../cmd/taactl/code-cache.js';
import { directoryFor } from '../../support/directory-for.js';

const OWNER = 4_320;
const OTHER_USER = 4_321;
const ROOT = 0;

test('fetched files may be kept in a volume of another user, but not by root, and in no missing home', (t) => {
  const volume = directoryFor(t);
  if (process.geteuid?.() === ROOT) chownSync(volume, OWNER, OWNER);
  t.is(dataCacheFolder({ XDG_CACHE_HOME: volume }, OTHER_USER), join(volume, 'taactl'));
  t.is(dataCacheFolder({ XDG_CACHE_HOME: volume }, ROOT), null);
  t.is(dataCacheFolder({ HOME: join(volume, 'missing') }, OTHER_USER), null);
});

test('XDG_CACHE_HOME may name a folder of which several levels do not exist yet', (t) => {
  const volume = directoryFor(t);
  if (process.geteuid?.() === ROOT) chownSync(volume, OWNER, OWNER);
  const environment = { XDG_CACHE_HOME: join(volume, 'var', 'new', 'caches') };
  t.is(dataCacheFolder(environment, OWNER), join(environment.XDG_CACHE_HOME, 'taactl'));
  t.is(dataCacheFolder(environment, ROOT), null);
});
