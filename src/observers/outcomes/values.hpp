// Values that several outcomes report alike.
#pragma once

#include <nlohmann/json.hpp>

#include "core/record.hpp"
#include "core/text/json.hpp"

namespace conclave {

using OrderedJson = nlohmann::ordered_json;

/// All fields of a record, or null if there is none.
inline OrderedJson value_of(const RecordPtr& record) {
  return record ? parse_json<OrderedJson>(record->json()) : OrderedJson();
}

}  // namespace conclave
