"""The people who give orders: their roles, present keys and suspensions."""

from dataclasses import dataclass

from errors import require
from genesis import Genesis
from whole_log.leaf import Leaf


@dataclass
class Person:
    role: str
    key: bytes
    suspended: bool = False
    unconfirmed: bool = False  # others still have to confirm the suspension


class People:
    def __init__(self, genesis: Genesis):
        self.by_name = {name: Person(person["role"], person["spki"]) for name, person in genesis.people.items()}

    def named(self, name: str) -> Person:
        require(name in self.by_name, f"{name} is not a registered person")
        return self.by_name[name]

    def approvers(self, roles: list[str]) -> set[str]:
        """Those who count towards the cap on the number of signatures."""
        return {name for name, person in self.by_name.items()
                if person.role in roles and (not person.suspended or person.unconfirmed)}

    def follow(self, leaf: Leaf) -> None:
        if leaf.type != "person":
            return
        record, name, act = leaf.record, leaf.record["name"], leaf.record["act"]
        if act == "registered":
            require(name not in self.by_name, f"the name {name} is registered twice")
            self.by_name[name] = Person(record["role"], record["spki"])
        elif act == "rotated":
            self.named(name).key = record["spki"]
        else:
            person = self.named(name)
            person.suspended, person.unconfirmed = act == "suspended", record.get("unconfirmed", False)
