// The phases of a run's results on which its causes and its advice rest.
#pragma once

#include "simulator/run/results/phases/finished_run.hpp"
#include "simulator/run/results/phases/measurements.hpp"
#include "simulator/run/results/phases/verdicts.hpp"
#include "simulator/run/results/work/work_ledger.hpp"

namespace conclave {

struct RunEvidence {
  const FinishedRun& run;
  const Verdicts& verdicts;
  const Measurements& measurements;
  const WorkLedger& ledger;
};

}  // namespace conclave
