"""Points in time."""

from __future__ import annotations

import time
from typing import NamedTuple


class Deadline(NamedTuple):
    """Passes on the earlier of two clocks: one stops while the machine sleeps, and the other can be set back."""

    monotonic: float
    wall: float

    @staticmethod
    def after(seconds: float) -> Deadline:
        return Deadline(time.monotonic() + seconds, time.time() + seconds)

    def plus(self, seconds: float) -> Deadline:
        return Deadline(self.monotonic + seconds, self.wall + seconds)

    def remaining(self) -> float:
        return max(0, min(self.monotonic - time.monotonic(), self.wall - time.time()))

    def has_passed(self) -> bool:
        return self.remaining() == 0
