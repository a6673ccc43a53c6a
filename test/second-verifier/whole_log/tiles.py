"""The log's tree as files ("Files", rule 4, and "Tiles and bundles" in formats.md).

Trust flows down from the checkpoint: its root vouches for the partial tiles, each tile for the tiles below it, and a
tile of level 0 for its bundle. A bad tile is rebuilt from the files below it, so that only the bad file is named.
"""

from collections.abc import Iterator
from functools import lru_cache
from hashlib import sha256
from itertools import product

from receipt import leaf_hash
from whole_log.archive import Archive

WIDTH = 256
Hashes = list[bytes]


class Tree:
    def __init__(self, archive: Archive, size: int, root: bytes):
        self.archive, self.size = archive, size
        self._tile = lru_cache(16)(self._verify_tile)
        self._partial = self._verify_partial_tiles(root)

    def bundles(self) -> Iterator[tuple[int, list[bytes] | None]]:
        """The position of each bundle's first leaf, and its leaves. They are None unless the root vouches for them."""
        for number in range(-(-self.size // WIDTH)):
            yield number * WIDTH, self.bundle(number)

    def bundle(self, number: int) -> list[bytes] | None:
        leaves, hashes = self._read_bundle(number), self._tile(0, number)
        if leaves is None or hashes is None:
            return None
        if list(map(leaf_hash, leaves)) != hashes:
            return self.archive.damaged(self._path("entries", number), "its leaves are not those of the checkpoint")
        return leaves

    def root_at(self, size: int) -> bytes | None:
        """The root of the first `size` leaves; None if damaged files hide it."""
        edge = []
        for level, number, width in _partial_tiles(size):
            hashes = self._tile(level, number)
            if hashes is None:
                return None
            edge.append(hashes[:width])
        return _root_of_edge(edge)

    def _verify_partial_tiles(self, root: bytes) -> dict[int, Hashes]:
        places = [(level, number) for level, number, _ in _partial_tiles(self.size)]
        stored = [self._read_tile(*place) for place in places]
        if None not in stored and _root_of_edge(stored) == root:
            return {level: hashes for (level, _), hashes in zip(places, stored)}
        versions = [filter(None, (hashes, self._rebuild(*place))) for place, hashes in zip(places, stored)]
        edge = next((edge for edge in product(*versions) if _root_of_edge(edge) == root), None)
        for position, place in enumerate(places):
            if stored[position] and (edge is None or edge[position] != stored[position]):
                self.archive.damaged(self._path(*place), "it does not lead to the root of the checkpoint")
        return {level: hashes for (level, _), hashes in zip(places, edge or [])}

    def _verify_tile(self, level: int, number: int) -> Hashes | None:
        if self._width(level, number) < WIDTH:
            return self._partial.get(level)
        stored, parent = self._read_tile(level, number), self._tile(level + 1, number // WIDTH)
        if parent is None:
            return None
        if stored and _root(stored) == parent[number % WIDTH]:
            return stored
        if stored:
            self.archive.damaged(self._path(level, number), "it does not lead to the root of the checkpoint")
        rebuilt = self._rebuild(level, number)
        if rebuilt and _root(rebuilt) == parent[number % WIDTH]:
            return rebuilt
        if rebuilt and level == 0:
            self.archive.damaged(self._path("entries", number), "its leaves are not those of the checkpoint")
        return None

    def _rebuild(self, level: int, number: int) -> Hashes | None:
        if level == 0:
            leaves = self._read_bundle(number)
            return leaves and list(map(leaf_hash, leaves))
        hashes = []
        for child in range(number * WIDTH, number * WIDTH + self._width(level, number)):
            below = self._read_tile(level - 1, child) or self._rebuild(level - 1, child)
            if below is None:
                return None
            hashes.append(_root(below))
        return hashes

    def _read_tile(self, level: int, number: int) -> Hashes | None:
        path = self._path(level, number)
        data = self.archive.read(path)
        if data is not None and len(data) != 32 * self._width(level, number):
            return self.archive.damaged(path, "it has the wrong length")
        return None if data is None else [data[at:at + 32] for at in range(0, len(data), 32)]

    def _read_bundle(self, number: int) -> list[bytes] | None:
        path = self._path("entries", number)
        data, leaves, at = self.archive.read(path), [], 0
        if data is None:
            return None
        while at < len(data):
            start = at + 2
            at = start + int.from_bytes(data[at:start], "big")
            leaves.append(data[start:at])
        if at != len(data) or len(leaves) != self._width(0, number):
            return self.archive.damaged(path, "it does not hold the right number of whole leaves")
        return leaves

    def _width(self, level: int, number: int) -> int:
        return min(WIDTH, self.size // WIDTH**level - number * WIDTH)

    def _path(self, level: int | str, number: int) -> str:
        *leading, last = (group.zfill(3) for group in f"{number:,}".split(","))
        name = "".join(f"x{group}/" for group in leading) + last
        width = self._width(0 if level == "entries" else level, number)
        return f"tile/{level}/{name}" + (f".p/{width}" if width < WIDTH else "")


def _partial_tiles(size: int) -> list[tuple[int, int, int]]:
    """Level, number and width of each partial tile of a tree, from the highest level down."""
    places = [(level, *divmod(size // WIDTH**level, WIDTH)) for level in reversed(range(7))]
    return [place for place in places if place[2]]


def _root_of_edge(tiles: list[Hashes]) -> bytes:
    runs = []
    for hashes in tiles:
        while hashes:
            length = 1 << len(hashes).bit_length() - 1
            runs.append(_root(hashes[:length]))
            hashes = hashes[length:]
    root = runs.pop() if runs else sha256().digest()
    for left in reversed(runs):
        root = sha256(b"\1" + left + root).digest()
    return root


def _root(hashes: Hashes) -> bytes:
    """The number of hashes is a power of two."""
    while len(hashes) > 1:
        hashes = [sha256(b"\1" + left + right).digest() for left, right in zip(hashes[::2], hashes[1::2])]
    return hashes[0]
