"""The closing of the cluster (whole-log.md, "The closing")."""

from errors import require
from whole_log.leaf import DAY, Leaf, Map

ENDED = {"measurement", "certificate", "tokenList", "coverageRoot", "registration", "units", "stopRelease",
         "doubtCorrected", "doubtWithdrawn", "serviceClosed"}


class Closing:
    def __init__(self) -> None:
        self.terminations: dict[int, int] = {}  # when each begins, by the leaf of its order
        self.ended_at: int | None = None
        self.closed: Map | None = None

    def follow(self, leaf: Leaf) -> None:
        record = leaf.record
        require(self.closed is None or leaf.type not in ENDED, f"a closed cluster writes no record of the type {leaf.type}")
        match leaf.type:
            case "serviceTerminated" if record["scope"]["of"] == "all":
                self.terminations[leaf.position] = record["from"]
            case "interruption" if record["change"] == "began" and self.ended_at is None:
                self.ended_at = self.terminations.get(record["service"])
            case "serviceClosed":
                self.closed = {"at": record["time"]} | {name: record[name] for name in ("successor",) if name in record}
                require(self.ended_at is not None and record["time"] >= self.ended_at + 30 * DAY,
                        "the cluster closed less than 30 days after its service had ended for all subscribers")
            case "doubtRoot":
                require(record.get("closed") == self.closed, "the root of the doubts misstates the closing of the cluster")
