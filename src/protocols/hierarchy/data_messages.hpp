// The messages of `data: direct`. A large result stays with the worker that computed it, and the root knows where.
//
//   worker -> root     locate      I have this task, and lack these inputs
//   root   -> holder   fetch       send this result to that worker
//   holder -> worker   data
//   holder -> root     data_lost   I do not have it any more
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "protocols/hierarchy/messages.hpp"

namespace conclave {

struct HierarchyLocate : RecordOf<HierarchyLocate> {
  static constexpr std::string_view kName = "hierarchy_locate";
  TaskName name;
  /// The missing inputs, as indices into the task's `after`.
  std::vector<std::uint32_t> inputs;
  static void fields(auto& self, auto& field) {
    field("what", self.name);
    field("inputs", self.inputs);
  }
};

struct HierarchyFetch : RecordOf<HierarchyFetch> {
  static constexpr std::string_view kName = "hierarchy_fetch";
  TaskName name;
  AgentId to = kNobody;
  /// The size of the data to send, which is 0 if the holder and the worker share a host.
  std::uint64_t bytes = 0;
  static void fields(auto& self, auto& field) {
    field("what", self.name);
    field("to", self.to);
    field("bytes", self.bytes);
  }
};

struct HierarchyData : RecordOf<HierarchyData> {
  static constexpr std::string_view kName = "hierarchy_data";
  TaskName name;
  std::vector<Filler> content;
  static void fields(auto& self, auto& field) {
    field("what", self.name);
    field("content", self.content);
  }
};

struct HierarchyDataLost : RecordOf<HierarchyDataLost> {
  static constexpr std::string_view kName = "hierarchy_data_lost";
  TaskName name;
  static void fields(auto& self, auto& field) { field("what", self.name); }
};

}  // namespace conclave
