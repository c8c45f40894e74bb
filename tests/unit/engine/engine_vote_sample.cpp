#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "core/work/run_end.hpp"
#include "simulator/trace/event_stream.hpp"
#include "simulator/trace/vote_sample.hpp"

namespace conclave {
namespace {

class DeliveredNumbers : public Observer {
 public:
  EventKinds interests() const override { return {EventKind::delivered}; }
  void observe(const Event& event) override { numbers_.push_back(event.number); }
  const std::vector<std::uint64_t>& numbers() const { return numbers_; }

 private:
  std::vector<std::uint64_t> numbers_;
};

class CountingNumbers final : public DeliveredNumbers, public OmittedVoteCounter {
 public:
  void add_omitted_votes(std::size_t fault, std::uint64_t deliveries) override {
    omitted_ += fault == 2 ? deliveries : 0;
  }
  std::uint64_t omitted() const { return omitted_; }

 private:
  std::uint64_t omitted_ = 0;
};

class PassingInterest final : public Observer {
 public:
  EventKinds interests() const override { return is_over_ ? EventKinds{} : EventKinds{EventKind::delivered}; }
  void observe(const Event&) override {}
  void end() { is_over_ = true; }

 private:
  bool is_over_ = false;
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

TEST_CASE("counted votes are sampled once no other observer reads deliveries") {
  DeliveredNumbers reader;
  PassingInterest other;
  EventStream stream;
  stream.subscribe(reader);
  stream.subscribe(other);
  stream.sample_votes(VoteSample(10), reader);

  other.end();
  stream.build_only(reader.interests());
  count_votes_of_all(stream);
  CHECK(reader.numbers().size() < kSampledVoters / 5);
}

TEST_CASE("the votes outside a sample are counted for the faults that have affected them") {
  CountingNumbers reader;
  EventStream stream;
  stream.subscribe(reader);
  stream.sample_votes(VoteSample(10), reader);

  Injected delayed;
  delayed.faults.add(2);
  EventLog log;
  const RecordPtr vote = share(RunEndRequested());
  stream.set_counts_votes(true);
  for (std::uint32_t voter = 0; voter < kSampledVoters; voter++)
    stream.delivered(log, agent(0), kStartOfRun, agent(voter), 0, {}, vote, [&] { return delayed; });
  stream.settle(kNever);

  CHECK(reader.numbers().size() < kSampledVoters / 5);
  CHECK(reader.numbers().size() + reader.omitted() == kSampledVoters);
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
