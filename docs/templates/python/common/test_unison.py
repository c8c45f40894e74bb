import pathlib

import conclave

SCENARIOS = pathlib.Path(__file__).parent / "scenarios"


def test_scenarios_pass_with_several_seeds() -> None:
    for scenario in sorted(SCENARIOS.rglob("*.y*ml")):
        for seed in range(1, 4):
            run = conclave.run(scenario, seed=seed, trace=False)
            # A scenario can expect the verdict `fail`.
            if not any(each.name == "verdict" and each.met for each in run.expectations):
                run.assert_passed()


def test_searches_find_no_violation() -> None:
    """Also runs the scenarios that have no section `explore`."""
    conclave.assert_tests_pass(SCENARIOS, strict=True)


def test_runs_are_deterministic() -> None:
    conclave.run(SCENARIOS / "unison.yaml", twice=True, trace=False).assert_passed()
