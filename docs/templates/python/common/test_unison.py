import pathlib

import conclave

SCENARIOS = pathlib.Path(__file__).parent / "scenarios"


def test_searches_find_no_violation() -> None:
    """Also runs every scenario that `conclave test` selects, with three seeds."""
    conclave.assert_tests_pass(SCENARIOS, strict=True, seeds=3)


def test_runs_are_deterministic() -> None:
    conclave.run(SCENARIOS / "unison.yaml", twice=True, trace=False).assert_passed()
