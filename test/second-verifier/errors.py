"""The two ways in which evidence fails."""


class Refused(Exception):
    """A rule of the document does not hold; `reason` is a code of its table "refused as"."""

    def __init__(self, reason: str, detail: str):
        super().__init__(detail)
        self.reason = reason


class Malformed(ValueError):
    """Bytes are not of the format that they should have; whoever asked for them knows the reason code."""


# What a broken rule, or reading values of the wrong shape, can raise.
FAULTS = (Refused, ValueError, LookupError, TypeError, AttributeError, OverflowError)


def require(holds: object, complaint: str) -> None:
    """Checks a rule about the records of a whole log."""
    if not holds:
        raise Refused("RULE_BROKEN", complaint)
