/** Opens a cluster's audit log for a command or a console page: the whole log for the TAA's staff, and only its own part for a subscriber. */

import type { Connection } from '../connection.js';
import { clusterLog } from './cluster-log.js';
import type { Log } from './log.js';
import { subscriberLog } from './subscriber-log.js';

/** @param device the id of the device that the caller reads about. A subscriber needs it to read by position or by time */
export const openLog = (connection: Connection, device?: string): Log =>
  connection.isOfSubscriber ? subscriberLog(connection, device) : clusterLog(connection);
