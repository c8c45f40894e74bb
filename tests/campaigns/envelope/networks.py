"""The networks that generated scenarios run on: generated stars and the shipped platform files."""

import dataclasses
import functools
import itertools
import pathlib
import xml.etree.ElementTree
from typing import Any, Optional

PLATFORMS = pathlib.Path(__file__).resolve().parents[3] / "platforms"


@functools.cache
def interleaved_hosts(file: str) -> list[str]:
    """The hosts of a shipped platform, one from each cluster in turn, so that even a small group spans all regions."""
    clusters = []
    for cluster in xml.etree.ElementTree.parse(PLATFORMS / file).iter("cluster"):
        first, last = map(int, cluster.attrib["radical"].split("-"))
        clusters.append([f"{cluster.attrib['prefix']}{number}" for number in range(first, last + 1)])
    return list(itertools.chain.from_iterable(zip(*clusters)))


@dataclasses.dataclass(frozen=True)
class Network:
    name: str
    delay: float  # the longest one-way delay between two hosts, in seconds
    bandwidth: float  # of an access link, in bits per second
    file: Optional[str] = None  # a shipped platform; a star otherwise

    def host(self, number: int) -> str:
        return interleaved_hosts(self.file)[number] if self.file else f"host-{number}"

    def platform(self, hosts: int) -> dict[str, Any]:
        if self.file:
            return {"file": str(PLATFORMS / self.file)}
        return {"star": {"hosts": hosts, "latency": f"{round(self.delay * 5e5)}us", "bandwidth": f"{int(self.bandwidth)}bps"}}

    def transmission(self, size: float) -> float:
        """Seconds for which `size` bytes occupy an access link."""
        return 8 * size / self.bandwidth


NETWORKS = (
    Network("lan", 0.0005, 1e9),
    Network("metro", 0.005, 1e8),
    Network("continent", 0.04, 1e8),
    Network("global", 0.12, 1e8),
    Network("satellite", 0.3, 2e7),
    Network("radio", 0.01, 2e6),
    Network("cluster", 0.00006, 1e10, "cluster_two_level.xml"),
    Network("wan5", 0.136, 1e9, "wan_5_regions.xml"),
    Network("wan21", 0.204, 1e9, "wan_21_regions.xml"),
)
