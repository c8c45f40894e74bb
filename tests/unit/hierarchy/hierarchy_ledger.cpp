// The ledger of a job that grows, and the optional parts of messages.

#include <doctest/doctest.h>

#include <algorithm>

#include "protocols/hierarchy/job_script.hpp"
#include "protocols/hierarchy/root/ledger.hpp"

namespace conclave {
namespace {

HierarchyJobPtr growing_job(std::uint64_t seed) {
  JobSection section;
  section.tasks = 6, section.layers = 3;
  section.fails = Probability::of(0.2);
  section.review = ReviewSection{.accept = Probability::of(0.7), .skill = {}};
  section.creates = {{.type = {}, .count = 2, .probability = Probability::of(0.3)}};
  return share(script_job(1, section, Stream(seed, "job"), Roster(), nullptr));
}

TEST_CASE("a new root reaches the same end of a growing job from its results in any order") {
  std::size_t with_failures = 0, created = 0;
  for (std::uint64_t seed = 0; seed < 50; seed++) {
    const HierarchyJobPtr job = growing_job(seed);
    TaskLedger first(kNobody, job, Time(), {});
    std::vector<std::uint32_t> executed;
    for (auto ready = first.take_ready(); !ready.empty(); ready = first.take_ready())
      for (const std::uint32_t task : ready)
        executed.push_back(task), first.settle(task, true, true_value({1, task}), {});
    REQUIRE(first.over());
    const JobTally expected = tally(*job, first.failed());
    CHECK(first.sum() == expected.sum);
    CHECK(first.completed() + first.failed().size() == expected.tasks);
    with_failures += !first.failed().empty(), created += job->later.size();

    std::ranges::sort(executed, {}, [&](std::uint32_t task) { return Stream(seed, "order").at(task); });
    TaskLedger second(kNobody, job, Time(), {});
    for (const std::uint32_t task : executed) second.settle(task, true, true_value({1, task}), {});
    CHECK(second.over());
    CHECK(second.take_ready().empty());
    CHECK(second.sum() == first.sum());
    CHECK(second.failed() == first.failed());
  }
  CHECK(with_failures > 5);
  CHECK(with_failures < 45);
  CHECK(created > 1000);
}

TEST_CASE("an optional part survives decoding, and takes no bytes while it is empty") {
  HierarchyDelegate order;
  order.task.flops = 7;
  const std::string plain = order.encode().bytes;
  CHECK(plain.size() == 109);
  CHECK(order.json().find("details") == std::string::npos);
  CHECK_FALSE(decode_record(plain)->as<HierarchyDelegate>()->task.details);

  order.task.details.emplace().times = {{agent(3), Duration(9)}};
  const RecordPtr decoded = decode_record(order.encode().bytes);
  REQUIRE(decoded);
  CHECK(decoded->as<HierarchyDelegate>()->task.details == order.task.details);
  CHECK(decoded->as<HierarchyDelegate>()->task.flops == 7);

  HierarchyConstitution last;  // the part is at the very end of this record
  last.nodes.resize(2);
  for (const std::size_t node : {0u, 1u}) {
    last.nodes[node].memory = 5;
    const RecordPtr read = decode_record(last.encode().bytes);
    REQUIRE(read);
    CHECK(read->json() == last.json());
  }
}

}  // namespace
}  // namespace conclave
