"""The planned configurations of a group with `members` or `changes`."""

from typing import Iterable, NamedTuple

from .._native import native


class _Configuration(NamedTuple):
    at: float
    quorum: int
    weights: dict[int, int]  # by member


class Plan:
    """The configurations of a group, such as `self.peers`. A group without `changes` has one.

    Stage 2k is configuration k. Stage 2k + 1 is joint between configurations k and k + 1.
    """

    def __init__(self, group: range) -> None:
        agents = native.plan_agents(group[0])
        self._configurations = [_Configuration(at, quorum, {agent: weight for agent, weight in zip(agents, weights) if weight})
                                for at, quorum, weights in native.plan_configurations(group[0])]
        self.last_stage = 2 * (len(self._configurations) - 1)

    def due(self, stage: int) -> float:
        """The time in seconds from which the stage may be proposed."""
        return self._of(stage)[-1].at

    def members(self, stage: int) -> list[int]:
        """The agents that vote in the stage, in ascending order."""
        return sorted({agent for configuration in self._of(stage) for agent in configuration.weights})

    def weights(self, stage: int) -> dict[int, int]:
        """The weight of each member. For a joint stage, those of the new configuration."""
        return dict(self._of(stage)[-1].weights)

    def is_quorum(self, voters: Iterable[int], stage: int) -> bool:
        """True if the voters are a quorum of each configuration of the stage, by the protocol's trait `quorum`."""
        distinct = set(voters)
        return all(sum(each.weights.get(voter, 0) for voter in distinct) >= each.quorum for each in self._of(stage))

    def _of(self, stage: int) -> list[_Configuration]:
        if not 0 <= stage <= self.last_stage:
            raise ValueError(f"there is no stage {stage}: the plan has the stages 0 to {self.last_stage}")
        return self._configurations[stage // 2:(stage + 1) // 2 + 1]
