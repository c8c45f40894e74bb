// Reads a recording of requests: one row for each, with its time and optionally its size or its token counts. It can
// have any format of a recording of model calls.
//
// In JSON, a size needs its unit or the option `payload`, and `time`, `timestamp`, `arrival` and `start` precede the
// other titles. A `date` column is joined with a column of times of day. If it has whole timestamps, a column such as
// `time_ms` is read only if the two cover a similar period, because it could hold response times.
//
// If every status of a recording is an unknown word, all calls are kept. Only `model_client` calls the model of each
// row, unless `caller.model` is set or the provider lacks it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/options/recording.hpp"
#include "core/options/row_filter.hpp"
#include "core/units.hpp"
#include "simulator/import/datasets/job_log.hpp"
#include "simulator/import/file_report.hpp"

namespace conclave {

/// The largest request: a payload is counted in 32 bits.
inline constexpr ByteCount kPayloadMax{std::uint64_t{1} << 30};

/// The titles of the columns, and the value of the number 1 in each. They are looked for if they are absent.
struct ArrivalColumns {
  std::optional<std::string> time;
  std::optional<Duration> time_unit;
  std::optional<std::string> payload;
  std::optional<ByteCount> payload_unit;
  std::optional<std::string> input_tokens, cached_tokens, output_tokens;
  std::optional<std::string> model;  ///< only the calls of this model are read
  std::optional<std::string> count;
  RowFilter where;
};

struct ArrivalTable {
  /// The times in ascending order. Dates, times of day and Unix times count from the file's earliest row.
  std::vector<Duration> times;
  Duration gap{};                      ///< the smallest gap between two different times of the file, if it has counts
  std::vector<std::uint32_t> sizes;    ///< the sizes in bytes; empty if the table has none
  std::vector<std::uint32_t> counts;   ///< the number of requests in each row; empty if each row is one request
  std::vector<RecordedJob> jobs;       ///< empty unless they are wanted
  std::vector<RecordedTokens> tokens;  ///< empty if the table has none
  std::vector<std::string> models;     ///< the distinct names in `tokens`
  std::shared_ptr<const std::vector<std::string>> model_names;  ///< owns the text of those names
};

/// The optional columns that are looked for.
struct ArrivalContent {
  bool sizes = false;
  bool tokens = false;
  const JobColumns* jobs = nullptr;
  bool beginning = false;  ///< only the first rows are needed, so the table may be longer than any run
};

/// Reports a bad cell in `messages` and then returns no rows.
/// Throws TableError for a problem of the whole table.
ArrivalTable read_arrivals(std::string_view text, const ArrivalColumns& columns, ArrivalContent content,
                           const TableMessages& messages);

}  // namespace conclave
