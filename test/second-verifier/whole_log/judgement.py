"""Computes the judgement of a measurement again from its samples ("The judgement")."""

from statement import SECOND

MILLISECOND = 10**6
NO_VALUES = dict.fromkeys(("tsaLow", "tsaHigh", "delay", "low", "high"), 0)


def judge(record: dict, taa_stop: int, is_stopped: bool) -> dict:
    """The fields of `judgement`, without `reason`."""
    samples, policy, by_token = record["samples"], record["policy"], "tokenAudit" in record
    if not samples or by_token and any(t4 < t1 for t1, _, _, t4 in samples):
        return NO_VALUES | {"verdict": "inconclusive"}
    if by_token:
        values, is_consistent = _values_of_tokens(record)
    else:
        low, high = _bounds([_deciding(samples)])
        values, is_consistent = _values(record, low, high, high - low), _are_readings_consistent(record)
    may_pass = is_consistent and values["delay"] <= policy["maxDelay"]
    if _is_clock_in_doubt(record, taa_stop) or _is_leap_in_doubt(record) or not (by_token or may_pass):
        verdict = "inconclusive"
    elif _is_outside(values, policy["limit"]):
        verdict = "fail"
    else:
        is_inside = -policy["limit"] < values["low"] and values["high"] < policy["limit"]
        verdict = "pass" if is_inside and may_pass and not is_stopped else "inconclusive"
    return values | {"verdict": verdict}


def measured_at(record: dict) -> tuple[int, int]:
    t1, _, _, t4 = _deciding(record["samples"])
    return t1 - record["taaHigh"], t4 - record["taaLow"]


def _deciding(samples: list) -> list[int]:
    return min(samples, key=lambda sample: (sample[1] - sample[0]) - (sample[2] - sample[3]))


def _bounds(samples: list) -> tuple[int, int]:
    """The bounds of TSA − TAA that all of the samples allow."""
    return max(t3 - t4 for _, _, t3, t4 in samples), min(t2 - t1 for t1, t2, _, _ in samples)


def _values(record: dict, low: int, high: int, delay: int) -> dict:
    return {"tsaLow": low, "tsaHigh": high, "delay": delay, "low": low + record["taaLow"], "high": high + record["taaHigh"]}


def _values_of_tokens(record: dict) -> tuple[dict, bool]:
    """The values, and whether the tokens agree with each other."""
    samples = record["samples"]
    drift = (max(t4 for *_, t4 in samples) - min(t1 for t1, *_ in samples)) // 2000 + 1

    def values_of(chosen: list) -> dict:
        low, high = _bounds(chosen)
        return _values(record, low - drift, high + drift, min(t4 - t1 for t1, _, _, t4 in chosen))

    common = values_of(samples)
    if common["tsaLow"] <= common["tsaHigh"]:
        return common, True
    alone = [values_of([sample]) for sample in samples]
    return next((values for values in alone if _is_outside(values, record["policy"]["limit"])), alone[0]), False


def _are_readings_consistent(record: dict) -> bool:
    low, high = _bounds(record["samples"])
    return all(t1 <= t4 and t2 <= t3 and t3 - t4 <= t2 - t1 for t1, t2, t3, t4 in record["samples"]) and \
        low + record["taaLow"] <= high + record["taaHigh"] + MILLISECOND


def _is_outside(values: dict, limit: int) -> bool:
    return values["high"] <= -limit or values["low"] >= limit


def _is_clock_in_doubt(record: dict, taa_stop: int) -> bool:
    return record["clockState"] not in ("synchronised", "holdover") or record["peers"] == "disagree" or \
        record.get("anomaly") == "confirmed" or not -taa_stop <= record["taaLow"] <= record["taaHigh"] <= taa_stop


def _is_leap_in_doubt(record: dict) -> bool:
    second_of_day = (sum(measured_at(record)) // 2 // SECOND - record["taiMinusUtc"]) % 86_400
    return record["leap"] == "doubtful" or \
        record["leap"] == "inProgress" and (record["timescale"] == "utc" or second_of_day == 0)
