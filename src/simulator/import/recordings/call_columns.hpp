// The fields of a measured call or a request, and the names that tables, JSON records and spans give them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/options/recording.hpp"
#include "simulator/import/datasets/job_log.hpp"

namespace conclave {

/// Positions among the declared columns.
struct CallField {
  enum : std::uint8_t {
    start,
    date,
    size,
    requests,
    end,
    duration,
    first_token,
    first_token_at,
    input_tokens,
    cached_tokens,
    cache_write_tokens,
    output_tokens,
    model,
    error,
    status,
    kind,
    key,
    text,
    count
  };
};

/// The fields that are read, and the user's titles and units for them.
struct CallRequest {
  RecordingColumns titles{};
  std::optional<std::string> time{}, payload{}, count{};
  RowFilter where{};
  std::optional<Duration> time_unit{};
  std::optional<ByteCount> payload_unit{};
  bool arrivals = false;  ///< the rows are the requests of a workload
  bool sizes = false;
  bool tokens = true;  ///< the token counts are read, and with them the models and errors
  bool durations = false;
  bool replies = false;
  const JobColumns* jobs = nullptr;  ///< the columns of jobs, which follow those of CallField
};

/// Declares a column for each field. Those that are not read have no titles.
std::vector<Column> call_columns(const CallRequest& request, TableRows::Format format);

/// The rows of a file of any format, and their table.
class CallTable {
 public:
  /// Borrows `report`. Throws TableError.
  CallTable(std::string_view bytes, const CallRequest& request, FileReport& report);

  const TableRows& rows() const { return rows_; }
  Table& table() { return table_; }

 private:
  TableRows read(std::string_view bytes, const CallRequest& request, FileReport& report);

  std::vector<Column> columns_;
  const TableRows rows_;
  Table table_;
};

/// The meaning of a cell of the field `error` or `status`: nothing, an HTTP status, or the name of an error.
RecordedCall::Status status_of_cell(std::size_t field, const std::string& cell);

}  // namespace conclave
