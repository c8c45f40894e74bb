// Receives a JSON value piece by piece, so that one function can either build it or write it as text.
#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string_view>

namespace conclave {

class JsonSink {
 public:
  virtual ~JsonSink() = default;

  virtual void begin_object() = 0;
  virtual void begin_array() = 0;
  /// Ends the innermost object or array.
  virtual void end() = 0;
  /// Precedes each value in an object. Requires that the object has no such key yet.
  virtual void key(std::string_view name) = 0;
  virtual void value(nlohmann::ordered_json whole) = 0;

  void member(std::string_view name, nlohmann::ordered_json whole);
  /// Adds all members of `object` to the open object.
  void members(nlohmann::ordered_json object);
};

/// Gives exactly one value to the sink.
using JsonSource = std::function<void(JsonSink&)>;

nlohmann::ordered_json json_tree(const JsonSource& source);
/// Passes the text of json_line(json_tree(source)) to `write` in pieces, without holding the whole.
void stream_json(const JsonSource& source, const std::function<void(std::string_view)>& write);

}  // namespace conclave
