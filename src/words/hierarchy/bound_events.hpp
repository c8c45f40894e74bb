// The lower bound on a job's makespan, which a root reports once the job is over.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

/// No organisation of the members could have completed the same tasks sooner.
struct MakespanBounded : RecordOf<MakespanBounded> {
  static constexpr std::string_view kName = "makespan_bounded";
  std::uint64_t job = 0;
  Duration lower{};
  static void fields(auto& self, auto& field) {
    field("job", self.job);
    field("lower", self.lower);
  }
};

}  // namespace conclave
