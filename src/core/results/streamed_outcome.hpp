// An outcome with long lists. A run that only writes it to a file never holds it as one JSON tree.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "core/outcome.hpp"
#include "core/results/result_detail.hpp"
#include "core/text/json_sink.hpp"

namespace conclave {

class StreamedOutcome : public Outcome {
 public:
  /// True if the run had nothing of this family.
  virtual bool empty() const = 0;
  /// Gives one object to the sink. Requires that the outcome is not empty.
  virtual void write(const RunEnd& end, JsonSink& sink) const = 0;

  nlohmann::ordered_json value(const RunEnd& end) const final {
    if (empty()) return {};
    return json_tree([&](JsonSink& sink) { write(end, sink); });
  }

  bool write_member(std::string_view name, const RunEnd& end, JsonSink& sink) const final {
    if (!empty()) {
      sink.key(name);
      write(end, sink);
    }
    return true;
  }

 protected:
  /// As put_list(), for a list whose `listed` entries the caller then gives to the sink, followed by end(). `before`
  /// holds the members that precede the list in its object.
  static void begin_list(JsonSink& sink, nlohmann::ordered_json before, const std::string& key, std::uint64_t listed,
                         std::uint64_t total) {
    if (listed < total) before[std::string(kShortenedKey)][key] = {{"listed", listed}, {"total", total}};
    sink.members(std::move(before));
    sink.key(key);
    sink.begin_array();
  }
};

}  // namespace conclave
