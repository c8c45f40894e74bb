#include "tools/cli/run/solver_notice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <string>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

namespace {

/// With fewer flows a round is cheap, and reading the clock would slow the run down.
constexpr std::size_t kTimedFlowsLeast = 200;
/// The solver's share is assessed each time that it has used this much CPU time.
constexpr std::clock_t kSolverSampleTime = 3 * CLOCKS_PER_SEC;

}  // namespace

SolverNotice::SolverNotice(Progress& line) : line_(line) {
  CONCLAVE_ASSERT(current == nullptr);
  current = this;
}

void SolverNotice::begin_round(std::size_t flows) {
  if (flows < kTimedFlowsLeast) return;
  peak_flows_ = std::max(peak_flows_, flows);
  round_began_ = std::clock();
  if (solver_time_ == 0) sample_began_ = *round_began_;
}

void SolverNotice::end_round() {
  if (!round_began_) return;
  const std::clock_t now = std::clock();
  solver_time_ += now - *round_began_;
  round_began_.reset();

  // The notice appears if the solver has used at least half of the CPU time of a sample.
  if (solver_time_ < kSolverSampleTime || 2 * std::exchange(solver_time_, 0) < now - sample_began_) return;
  print();
  stop();
}

void SolverNotice::print() const {
  const std::string notice = fmt::format(
      "conclave: note: this run may take long: SimGrid's solver uses most of its time to share links among up to {} "
      "simultaneous flows\n      = `network: {{ model: message }}` needs no solver\n",
      peak_flows_);
  line_.clear();
  // A closed standard error must not end the run, so the result is ignored.
  static_cast<void>(std::fputs(notice.c_str(), stderr));
}

}  // namespace conclave
