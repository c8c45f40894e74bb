#include <doctest/doctest.h>

#include "protocols/hierarchy/root/detail/worker_losses.hpp"

namespace conclave {

TEST_CASE("worker losses: each incident counts once against each task, until its job is forgotten") {
  using Count = WorkerLosses::Count;
  const WorkerLosses::Loss first{agent(0), agent(5), 1}, again{agent(0), agent(5), 2};
  WorkerLosses losses;
  losses.set_limit(2);
  CHECK(losses.count({1, 0}, first) == Count::below_limit);
  CHECK(losses.count({1, 0}, first) == Count::known_loss);
  CHECK(losses.count({2, 0}, first) == Count::below_limit);
  losses.forget_job(1);
  CHECK(losses.count({1, 0}, again) == Count::below_limit);
  CHECK(losses.count({2, 0}, again) == Count::limit_reached);
}

}  // namespace conclave
