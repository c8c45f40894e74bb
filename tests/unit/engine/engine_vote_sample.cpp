#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "simulator/trace/event_stream.hpp"
#include "simulator/trace/vote_sample.hpp"

namespace conclave {
namespace {

class DeliveredNumbers final : public Observer {
 public:
  EventKinds interests() const override { return {EventKind::delivered}; }
  void observe(const Event& event) override { numbers_.push_back(event.number); }
  const std::vector<std::uint64_t>& numbers() const { return numbers_; }

 private:
  std::vector<std::uint64_t> numbers_;
};

constexpr std::uint32_t kSampledVoters = 4000;

/// The vote of each agent is the event with that agent's number.
void count_votes_of_all(EventStream& stream) {
  const auto nth = [](std::size_t i) { return Delivery{kStartOfRun, agent(static_cast<std::uint32_t>(i)), 0, {}}; };
  stream.keep_run(EventLog(), agent(0), kSampledVoters, nth, [](std::size_t) -> const RecordType* { return nullptr; });
  stream.settle(kNever);
}

}  // namespace

TEST_CASE("a sample of counted votes has its share, keeps the events' numbers, and contains the smaller samples") {
  const VoteSample sample(10);
  DeliveredNumbers reader;
  EventStream stream;
  stream.subscribe(reader);
  stream.sample_votes(sample, reader);
  count_votes_of_all(stream);

  std::vector<std::uint64_t> expected;
  for (std::uint32_t voter = 0; voter < kSampledVoters; voter++) {
    if (sample.contains(agent(voter), 0)) expected.push_back(voter);
    if (VoteSample(25).contains(agent(voter), 0)) CHECK(sample.contains(agent(voter), 0));
  }
  CHECK((reader.numbers() == expected));
  CHECK(expected.size() > 320);
  CHECK(expected.size() < 480);
}

TEST_CASE("counted votes are not sampled if another observer reads deliveries") {
  DeliveredNumbers reader, checker;
  EventStream stream;
  stream.subscribe(reader);
  stream.subscribe(checker);
  stream.sample_votes(VoteSample(10), reader);
  count_votes_of_all(stream);
  CHECK(checker.numbers().size() == kSampledVoters);
}

}  // namespace conclave
