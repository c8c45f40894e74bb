// The events of replicas whose group changes its members. core/member_plan.hpp defines the stages.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/record.hpp"

namespace conclave {

/// A replica counts votes by this stage from now on. It uses stage 0 at the start and after each restart that loses its
/// memory, until it emits this. The stage can also decrease, when a log is truncated.
struct StageConfigured : RecordOf<StageConfigured> {
  static constexpr std::string_view kName = "stage_configured";
  std::uint32_t stage = 0;
  /// The slot that holds the stage, or 0 for stage 0.
  std::uint64_t sequence = 0;
  static void fields(auto& self, auto& field) {
    field("stage", self.stage);
    field("sequence", self.sequence);
  }
};

/// A replica has decided the slot that holds a stage. It follows the slot's Decided. Stage 2k completes change k.
struct ChangeDecided : RecordOf<ChangeDecided> {
  static constexpr std::string_view kName = "change_decided";
  std::uint32_t stage = 0;
  std::uint64_t sequence = 0;
  static void fields(auto& self, auto& field) {
    field("stage", self.stage);
    field("sequence", self.sequence);
  }
};

}  // namespace conclave
