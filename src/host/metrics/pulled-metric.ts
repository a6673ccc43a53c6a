/** A metric that is read from a snapshot when it is scraped, and the units in which metrics are told. */

export const seconds = (ns: bigint): number => Number(ns) / 1e9;
export const flag = (value: boolean): number => (value ? 1 : 0);

export type Labels = Readonly<Record<string, string>>;
export type Sample = readonly [Labels, number];

/** @returns a number for a metric without labels; no samples while there is nothing to tell */
type Read<Snapshot> = (snapshot: Snapshot) => number | readonly Sample[];

/** By name. One that ends with `_total` is a counter, every other one a gauge. */
export type Pulled<Snapshot> = Readonly<
  Record<string, readonly [help: string, read: Read<Snapshot>, labels?: readonly string[]]>
>;

/** Metrics that have a sample for each of several things, unless nothing is known of it. */
export const forEach =
  <Snapshot, Thing>(
    labels: readonly string[],
    samples: (snapshot: Snapshot) => readonly (readonly [Labels, Thing])[],
  ) =>
  (
    metrics: Readonly<Record<string, readonly [help: string, read: (thing: Thing) => number | null]>>,
  ): Pulled<Snapshot> =>
    Object.fromEntries(
      Object.entries(metrics).map(([name, [help, read]]) => [
        name,
        [
          help,
          (snapshot) =>
            samples(snapshot).flatMap(([of, thing]) => {
              const value = read(thing);
              return value === null ? [] : [[of, value] as const];
            }),
          labels,
        ],
      ]),
    );
