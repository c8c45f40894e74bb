#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <set>
#include <utility>

#include "protocols/hierarchy/root/detail/staff.hpp"

namespace conclave {
namespace {

/// Offers the agents 0 to 99 in that order. Each size from `sufficient` on meets the deadlines, and so do the `lucky`.
class ListedSizes final : public Staff::Forecast {
 public:
  explicit ListedSizes(std::size_t sufficient, std::set<std::size_t> lucky = {})
      : sufficient_(sufficient), lucky_(std::move(lucky)) {}

  std::size_t available() const override { return 100; }
  AgentId member_at(std::size_t position) override { return agent(static_cast<std::uint32_t>(position)); }
  std::size_t least_size_by_power() override { return 3; }
  Staff::Trial try_size(std::size_t size) override {
    return {.meets_deadlines = size >= sufficient_ || lucky_.contains(size)};
  }

 private:
  std::size_t sufficient_;
  std::set<std::size_t> lucky_;
};

std::size_t grown_staff_size(ListedSizes forecast, std::size_t least = 1) {
  Staff staff;
  staff.set_keeps_spares(true);
  staff.grow(forecast, least);
  std::size_t size = 0;
  for (std::uint32_t member = 0; member < 100; member++) size += !staff.is_spare(agent(member));
  return size;
}

}  // namespace

TEST_CASE("staff: it grows to the least size that meets the deadlines, or to all members") {
  for (std::size_t sufficient = 3; sufficient <= 100; sufficient++)
    CHECK(grown_staff_size(ListedSizes(sufficient)) == sufficient);
  CHECK(grown_staff_size(ListedSizes(101)) == 100);
  CHECK(grown_staff_size(ListedSizes(5), 8) == 8);
}

TEST_CASE("staff: it finds a small size that meets the deadlines although the next ones do not") {
  CHECK(grown_staff_size(ListedSizes(60, {12})) == 12);
}

}  // namespace conclave
