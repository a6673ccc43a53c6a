/** Types and helpers for Prometheus metrics whose values are read from a snapshot of the program's state at each scrape. */

export const seconds = (ns: bigint): number => Number(ns) / 1e9;
export const flag = (value: boolean): number => (value ? 1 : 0);

export type Labels = Readonly<Record<string, string>>;
export type Sample = readonly [Labels, number];

/** @returns a number for a metric without labels; no samples while the value is unknown */
type Read<Snapshot> = (snapshot: Snapshot) => number | readonly Sample[];

/** Metric definitions by name. A name that ends with `_total` is a counter; all others are gauges. */
export type PulledMetrics<Snapshot> = Readonly<
  Record<string, readonly [help: string, read: Read<Snapshot>, labels?: readonly string[]]>
>;

/** Defines metrics with one sample per item, such as per peer. An item whose value is null has no sample. */
export const perItem =
  <Snapshot, Thing>(
    labels: readonly string[],
    samples: (snapshot: Snapshot) => readonly (readonly [Labels, Thing])[],
  ) =>
  (
    metrics: Readonly<Record<string, readonly [help: string, read: (item: Thing) => number | null]>>,
  ): PulledMetrics<Snapshot> =>
    Object.fromEntries(
      Object.entries(metrics).map(([name, [help, read]]) => [
        name,
        [
          help,
          (snapshot) =>
            samples(snapshot).flatMap(([of, item]) => {
              const value = read(item);
              return value === null ? [] : [[of, value] as const];
            }),
          labels,
        ],
      ]),
    );
