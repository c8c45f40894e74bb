// Two runs that exchange the hashes of their beginnings through files.

#include <doctest/doctest.h>

#include <cstdint>
#include <optional>

#include "simulator/run/results/files/divergence_watch.hpp"
#include "unit/trace/trace_samples.hpp"

namespace conclave {
namespace {

constexpr std::uint64_t kEventsOfWatchedRun = 16 * DivergenceWatch::kEventsPerLook;

/// Plays a run with one event in each nanosecond, of which the one at `odd_event` belongs to another agent. Returns
/// the number of events after which the watch has reported a difference.
std::optional<std::uint64_t> play_watched_run(DivergenceWatch watch, std::optional<std::uint64_t> odd_event = {}) {
  LadderBuilder builder;
  for (std::uint64_t event = 0; event < kEventsOfWatchedRun; event++) {
    builder.observe({.time = Time(Duration(static_cast<std::int64_t>(event))),
                     .agent = agent(event == odd_event ? 1 : 0),
                     .kind = EventKind::stopped});
    if (watch.has_diverged(builder.ladder())) return event + 1;
  }
  return std::nullopt;
}

TEST_CASE("divergence watch: equal runs play to their end") {
  const trace_samples::Scratch scratch;
  CHECK_FALSE(play_watched_run({scratch / "a", scratch / "b"}).has_value());
  CHECK_FALSE(play_watched_run({scratch / "b", scratch / "a"}).has_value());
  CHECK_FALSE(DivergenceWatch::may_have_reported(scratch / "a", scratch / "b"));
}

TEST_CASE("divergence watch: a run does not wait for the other, which stops one look after the next power of two") {
  const trace_samples::Scratch scratch;
  CHECK_FALSE(play_watched_run({scratch / "a", scratch / "b"}).has_value());
  CHECK_FALSE(DivergenceWatch::may_have_reported(scratch / "a", scratch / "b"));

  CHECK(play_watched_run({scratch / "b", scratch / "a"}, 10'000).value_or(0) == 16'384 + 4'096);
  CHECK(DivergenceWatch::may_have_reported(scratch / "a", scratch / "b"));
}

}  // namespace
}  // namespace conclave
